// Where the element <wind-tunnel> finds its author's own content: in a block of code between its tags, or in a
// file. It only reads the host's page, so a framework can still hydrate that.

/** The end of the name of a figure's light image. Its other files have the same beginning. */
const LIGHT_IMAGE = /-light\.svg$/;
/** The error for an image beside which the figure's text cannot be found. */
export const RENAMED_IMAGE =
  "This figure's text cannot be found, because the name of its image does not end in -light.svg. " +
  "If your site generator renames images, keep the figure's files with your static ones.";
/** A fenced block that no Markdown processor has seen, as in a page of plain HTML. */
const RAW_BLOCK = /^(`{3,}).*\n([\s\S]*\n)[ \t]*\1\s*$/;

/**
 * Returns the text of highlighted code. Some highlighters break its lines with <br>, or number them.
 * @param {Node} node
 * @returns {string}
 */
function codeIn(node) {
  if (node instanceof Text) return node.data;
  if (!(node instanceof Element) || node.matches(".linenos")) return "";
  return node.localName === "br" ? "\n" : Array.from(node.childNodes, codeIn).join("");
}

/**
 * Returns the text of the block of code in an element, if it has one.
 * @param {Element} element
 */
export function blockIn(element) {
  const code = element.querySelector("pre code") ?? element.querySelector("pre");
  const text = code ? codeIn(code) : RAW_BLOCK.exec(element.textContent.trim())?.[2];
  return text && withoutIndent(text);
}

/**
 * Removes the indentation that a block has from the HTML around it. The first line may follow a tag instead.
 * @param {string} text
 */
function withoutIndent(text) {
  const indents = Array.from(text.matchAll(/\n([ \t]*)\S/g), ([, indent]) => indent.length);
  const shortest = indents.reduce((one, other) => Math.min(one, other), indents[0] ?? 0);
  return text.replace(new RegExp(`^[ \\t]{0,${shortest}}`, "gm"), "");
}

/**
 * Returns the error for an element without content. It names an attribute that may be mistyped.
 * @param {Element} element
 * @param {string[]} known The attributes that choose the frame's address.
 */
export function whyEmpty(element, known) {
  const isKnown = (/** @type {string} */ name) =>
    known.includes(name) || name in element || /^(class|theme|tabindex|_.*|.+-.+)$/.test(name);
  const unknown = element.getAttributeNames().find((name) => !isKnown(name));
  const cause = unknown ? `, because "${unknown}" is not one of its attributes` : "";
  return (
    `This element has nothing to show${cause}. Name its content with lesson, talk, challenge, playground, ` +
    "figure, link or src, or put a fenced block of code between its tags."
  );
}

/**
 * Returns the address of another file from the same download as the image in an element, if it has one.
 * @param {Element} element
 * @param {string} ending
 */
export function besideImage(element, ending) {
  const image = element.querySelector("img")?.src ?? "";
  return LIGHT_IMAGE.test(image) ? image.replace(LIGHT_IMAGE, ending) : undefined;
}

/**
 * Returns the text of a file. Unlike `Response.text`, a FileReader follows the byte order mark of UTF-16.
 * @param {Blob} file
 * @returns {Promise<string>}
 */
function decode(file) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => reject(reader.error);
    reader.readAsText(file, "utf-8");
  });
}

/**
 * Returns the text of a lesson on the host's site, or throws what its author should do.
 * @param {string} src
 */
export async function fetchLesson(src) {
  const url = new URL(src, document.baseURI);
  /** @param {string} why */
  const error = (why) => new Error(`The file ${url} cannot be loaded. ${why}`);
  if (url.protocol === "file:") {
    throw error("Browsers do not let a page read files. Serve the folder: python3 -m http.server");
  }
  const response = await fetch(url).catch(() => {
    throw error("Check the connection. A file on another site needs CORS headers.");
  });
  const rename = url.pathname.endsWith(".md") ? " If your site converts .md files, name it .txt." : "";
  if (!response.ok) {
    throw error(
      `The server returned ${response.status}. Check the path of the file, or of its image.${rename}`,
    );
  }
  const text = await decode(await response.blob());
  if (text.includes("\ufffd")) throw error("It is not UTF-8 text. Save it with the encoding UTF-8.");
  if (/^\s*---/.test(text)) return text;
  if (/^\s*</.test(text)) throw error(`It is a web page, not Markdown.${rename}`);
  throw error("It has no front matter (---). If you use Jekyll, begin the file with an empty line.");
}

/**
 * Returns the text in a link like that of `editorLink`; none if it has no text, or a damaged one.
 * @param {string} link
 */
export async function lessonInLink(link) {
  const body = /#md=1\.([\w-]+)/.exec(link)?.[1];
  if (body === undefined) return undefined;
  try {
    const bytes = Uint8Array.from(atob(body.replaceAll("-", "+").replaceAll("_", "/")), (it) =>
      it.charCodeAt(0),
    );
    return await new Response(
      new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw")),
    ).text();
  } catch {
    return undefined;
  }
}

/**
 * Returns a link that opens a text in the editor. Its format is that of
 * crates/lesson/src/saved_run/link.rs.
 * @param {string} text
 * @param {string | undefined} site An address in Windtunnel's folder.
 */
export async function editorLink(text, site) {
  const packed = new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"));
  const bytes = new Uint8Array(await new Response(packed).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
  const body = base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  const link = document.createElement("a");
  Object.assign(link, { href: new URL(`./?write#md=1.${body}`, site).href, target: "_blank" });
  link.append("Open it in the editor");
  return link;
}
