"""Turns the repository's Markdown into a site, so that the pages need nothing but plain Markdown.

Pages keep their paths. A source file or folder that a page links to becomes a page under source/,
so every link also works offline. The navigation is the lists of docs/README.md. The former address of
each page in moved.txt redirects to the present one.
"""

import posixpath
import re
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parent.parent
JAVADOC = ROOT / "target" / "manual-javadoc"
INDEX = "docs/README.md"
MOVED = ROOT / "site" / "moved.txt"
IMAGES = (".png", ".svg")
MAX_LINKED_FILES = 20

FENCED = re.compile(r"(?ms)(^```.*?^```$)")
LINK = re.compile(r"\]\(([^)#:\s]+)(#[^)]*)?\)")
ENTRY = re.compile(r"\[([^]]+)\]\(([^)#]+\.md)\)")
BUILD_OUTPUT = re.compile(r"(^|/)(target/|\.)")
ITEM = re.compile(r"(-|\d+\.) ")

REDIRECT = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>This page has moved</title>
<script>location.replace("{url}" + location.search + location.hash)</script>
<noscript><meta http-equiv="refresh" content="0; url={url}"></noscript>
<p>This page has <a href="{url}">moved</a>.</p>
</html>
"""

# Search ranks guides first, and history and internals last. The first match applies.
SEARCH_WEIGHTS = [
    (re.compile(r"CHANGELOG|older-|format|undeclared|docs/README"), 0.3),
    (re.compile(r"CONTRIBUTING|architecture|docs/contribute/(?!extending)"), 0.3),
    (re.compile(r"events|performance|samples/|scenarios/|resilience4j|spring-retry|microprofile"), 0.6),
    (re.compile(r"docs/(calls|state|setup|operate)/|/(cli|properties|limits|weave-report|compatibility|glossary)"), 1.1),
]


def on_config(config):
    config.nav = [{"Overview": "README.md"}, {"Contents": INDEX}, *navigation(), {"Javadoc": "javadoc/index.html"}]


def navigation():
    """Returns a section for each heading of the index, with the pages in its lists."""
    sections, listed = [], set()
    section = entries = None
    for line in (ROOT / INDEX).read_text("utf-8").splitlines():
        if line.startswith("## "):
            section = entries = []
            sections.append({line[3:]: section})
        elif line.startswith("### "):
            entries = []
            section.append({line[4:]: entries})
        elif ITEM.match(line):
            for title, target in ENTRY.findall(line):
                path = resolve(INDEX, target)
                if path not in listed:
                    listed.add(path)
                    entries.append({(title[0].upper() + title[1:]).replace("`", ""): path})
    return sections


def on_files(files, config):
    if not JAVADOC.is_dir():
        raise PluginError(f"{JAVADOC} is missing; run site/build without arguments")
    for each in JAVADOC.rglob("*"):
        if each.is_file() and each.suffix != ".md":
            path = "javadoc/" + each.relative_to(JAVADOC).as_posix()
            files.append(File.generated(config, path, abs_src_path=str(each)))

    pending = ["README.md", *(each.relative_to(ROOT).as_posix() for each in (ROOT / "docs").rglob("*.md"))]
    added = set()
    while pending:
        path = pending.pop()
        if path in added:
            continue
        added.add(path)
        if path.endswith(IMAGES):
            files.append(File.generated(config, path, abs_src_path=str(ROOT / path)))
        else:
            content = convert(path, markdown_of(path), pending)
            in_manual = path.startswith("docs/") and path.endswith(".md")
            inclusion = InclusionLevel.INCLUDED if in_manual else InclusionLevel.NOT_IN_NAV
            files.append(File.generated(config, site_path(path), content=content, inclusion=inclusion))
    add_redirects(files, config)


def add_redirects(files, config):
    for line in MOVED.read_text("utf-8").splitlines():
        if line and not line.startswith("#"):
            former, present = ("docs/" + each for each in line.split())
            page = files.get_file_from_path(present)
            if page is None or (ROOT / former).exists():
                raise PluginError(f"{MOVED} says that {former} has moved to {present}; correct that line")
            url = posixpath.relpath(page.url, posixpath.dirname(former))
            files.append(File.generated(config, former.removesuffix(".md") + ".html", content=REDIRECT.format(url=url)))


def on_page_markdown(markdown, page, config, files):
    path = page.file.src_uri
    if path.startswith("source/"):
        page.meta["search"] = {"exclude": True}
    else:
        page.meta["search"] = {"boost": next((weight for names, weight in SEARCH_WEIGHTS if names.search(path)), 1)}


def markdown_of(path):
    """Returns a page as it is, a file as a code block, and a folder as a list of its files."""
    source = ROOT / path
    if source.is_dir():
        names = [each.relative_to(source) for each in sorted(source.rglob("*")) if each.is_file()]
        names = [each.as_posix() for each in names if not BUILD_OUTPUT.search(each.as_posix())]
        if len(names) > MAX_LINKED_FILES:
            return f"# {path}\n\nThe repository has these files:\n\n" + "".join(f"- `{each}`\n" for each in names)
        return f"# {path}\n\n" + "".join(f"- [`{each}`]({source.name}/{each})\n" for each in names)
    text = source.read_text("utf-8")
    if path.endswith(".md"):
        return text
    return f"# {source.name}\n\n`{path}`\n\n```{source.suffix[1:] or 'text'}\n{text.rstrip()}\n```\n"


def convert(path, markdown, pending):
    """Points the links of a page at the site's pages, and adds their targets to the pending paths."""

    def link(match):
        target = resolve(path, match[1])
        if (ROOT / target / "README.md").is_file():
            target += "/README.md"
        if not (ROOT / target).exists():
            return match[0]  # Strict mode reports it.
        pending.append(target)
        return f"]({posixpath.relpath(site_path(target), posixpath.dirname(site_path(path)) or '.')}{match[2] or ''})"

    parts = FENCED.split(markdown)
    parts[::2] = [LINK.sub(link, each) for each in parts[::2]]
    # A second word after the language is for the tests of the examples.
    parts[1::2] = [re.sub(r"\A(```\w+) .*", r"\1", each) for each in parts[1::2]]
    return "".join(parts)


def resolve(page, target):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), target))


def site_path(path):
    if path.endswith((".md", *IMAGES)):
        return path
    # Web servers and archives tend to skip names that begin with a dot.
    return "source/" + re.sub(r"(^|/)\.", r"\1", path) + ".md"
