"""The names of the real CLI's commands and flags, in the format of the console's `natscli.txt`."""

from typing import Any

HEADER = """\
# The names of the commands and flags of natscli {version}, written by `tests/conformance/cli.py`.
# A line is a command with its aliases, then its flags; its subcommands are indented below it. A flag that
# takes a value ends with "=", or with the words that it allows.
"""

# `--fisk-introspect` omits what its parser adds to every program, and the flags that only Windows has.
UNLISTED_FLAGS = (
    "--certstore=user|windowscurrentuser|machine|windowslocalmachine --certstore-match="
    " --certstore-match-by=subject|issuer --certstore-ca-match= --help,-h --version --help-llm --help-long"
    " --help-man --completion-script-bash --completion-script-zsh"
)
UNLISTED_COMMANDS = ["cheat", "help"]


def names(model: dict[str, Any]) -> str:
    """Returns the text of `natscli.txt` for the output of `nats --fisk-introspect`."""
    top, *rest = command_lines(model, 0)
    lines = [f"{top} {UNLISTED_FLAGS}", *rest, *(f"  {name}" for name in UNLISTED_COMMANDS)]
    return HEADER.format(version=model["version"].removeprefix("v")) + "\n".join(lines) + "\n"


def command_lines(command: dict[str, Any], depth: int) -> list[str]:
    aliases = dict.fromkeys([command["name"], *command.get("aliases", [])])
    words = [",".join(aliases), *map(flag_word, command.get("flags", []))]
    below = [line for sub in command.get("commands", []) for line in command_lines(sub, depth + 1)]
    return ["  " * depth + " ".join(words), *below]


def flag_word(flag: dict[str, Any]) -> str:
    negation = "[no-]" if flag.get("negatable") else ""
    short = f",-{chr(flag['short'])}" if flag.get("short") else ""
    value = "" if flag["boolean"] else "=" + "|".join(flag.get("completions", []))
    return f"--{negation}{flag['name']}{short}{value}"
