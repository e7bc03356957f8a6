// Text as people bring it: commands from slides, files from Notepad, and links from mail.

import { expect, test } from "./support/fixtures.mjs";
import { button, enter, open, openTab, output, run, type } from "./support/page.mjs";
import { editor } from "./support/program.mjs";

test("a command from a slide is corrected with a press, and its link survives a mail", async ({ page }) => {
  await open(page, "playground-empty.html");
  await type(page, "PS C:\\> nats.exe stream add SLIDES –subjects “slides.*” --defaults");
  await output(page).getByText("nats stream add SLIDES --subjects 'slides.*' --defaults").click();
  await run(page);
  await enter(page, "nats pub -J slides.new hi");
  await expect(output(page)).toContainText("Sequence: 1");

  await button(page, "Share").click();
  const link = await page.getByTestId("share-link").inputValue();
  const wrapped = `${link.slice(0, -20)}%20${link.slice(-20)}`.replace("#s=", "#s%3D");
  await page.goto("about:blank");
  await open(page, `${wrapped}.&utm_source=mail`);
  await expect(page.locator(".stream-row").first()).toContainText("SLIDES");
});

test("a dropped program is read in UTF-16, and refused in Latin-1", async ({ page }) => {
  await open(page, "playground-empty.html");
  const panel = await openTab(page, "Program");
  const drop = async (bytes) => {
    const dataTransfer = await page.evaluateHandle(
      (numbers) => {
        const transfer = new DataTransfer();
        transfer.items.add(new File([new Uint8Array(numbers)], "a.py"));
        return transfer;
      },
      [...bytes],
    );
    await panel.locator(".program").dispatchEvent("drop", { dataTransfer });
  };
  await drop(Buffer.from('\ufeffprint("Größe")', "utf16le"));
  await expect(editor(page)).toHaveText('print("Größe")');
  await drop(Buffer.from('print("Maß")', "latin1"));
  await expect(panel).toContainText("a.py was not opened: line 1 is not UTF-8");
  await expect(editor(page)).toHaveText('print("Größe")');
});
