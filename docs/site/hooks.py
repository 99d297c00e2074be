"""MkDocs hooks that turn pages written for a repository browser into a site."""

import logging
import os
import re
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, InclusionLevel
from mkdocs.utils import get_relative_url

log = logging.getLogger("mkdocs.hooks.balsa")

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
INDEX = DOCS / "README.md"
ARCHITECTURE = ROOT / "architecture"
JAVADOC = ROOT / "target/reports/apidocs"
MERMAID = ROOT / "target/site-scripts/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js"

SERVED_AS_THEY_ARE = {".md", ".png", ".svg"}
# The pages whose name on the site is not their path under docs/.
MOVED_PAGES = {
    ROOT / "README.md": "index.md",
    INDEX: "contents.md",
    ROOT / "ARCHITECTURE.md": "architecture.md",
    ROOT / "CHANGELOG.md": "changelog.md",
    ROOT / "CONTRIBUTING.md": "contributing.md",
} | {path: path.relative_to(ROOT).as_posix() for path in ARCHITECTURE.rglob("*") if path.suffix in SERVED_AS_THEY_ARE}
LANGUAGES = {".xml": "xml", ".yml": "yaml", ".json": "json", ".java": "java"}
# Weights in search results, by the title of a page or of its section.
BOOSTS = {"Troubleshooting": 3, "Internals": 0.3}

# Matches code too, so that what looks like a link inside it is skipped.
LINK = re.compile(r"(?ms)^ *```.*?^ *```|`[^`\n]+`|\]\((?P<path>[^)\s#:]+)(?P<anchor>#[^)\s]*)?\)")
INDEX_ITEM = re.compile(r"(?P<indent> *)- (?:\[(?P<title>.+)\]\((?P<path>.+)\)|(?P<group>.+))")
# A list item with all its indented lines.
LIST_ITEM = re.compile(r"(?m)^ *```(?s:.*?)^ *```|^(?P<marker>- |\d+\. ).*(?:\n+ +.*)*")


def on_config(config):
    for needed in (JAVADOC / "index.html", MERMAID):
        if not needed.exists():
            raise PluginError(f"{needed} is missing: run docs/site/build first")
    config.nav = navigation()


def navigation():
    """The sections and lists of docs/README.md and architecture/README.md."""
    sections = {"Start": [{"Overview": "index.md"}, {"All pages": "contents.md"}]}
    section = group = None
    indexes = (INDEX, ARCHITECTURE / "README.md")
    for index, line in ((index, line) for index in indexes for line in read(index).splitlines()):
        item = INDEX_ITEM.fullmatch(line)
        if line.startswith("## "):
            section = sections.setdefault(line[3:], [])
        elif item and item["group"]:
            group = []
            section.append({item["group"]: group})
        elif item:
            page = uri((index.parent / item["path"]).resolve())
            (group if item["indent"] else section).append({item["title"]: page})
    sections["Javadoc"] = "javadoc/index.html"
    return [{title: entries} for title, entries in sections.items()]


def on_files(files, config):
    def add(name, **source):
        files.append(File.generated(config, name, inclusion=InclusionLevel.NOT_IN_NAV, **source))

    files.remove(files.get_file_from_path("README.md"))
    for path, name in MOVED_PAGES.items():
        add(name, abs_src_path=str(path))
    pages = [Path(file.abs_src_path) for file in files.documentation_pages()]
    for path in sorted({target for page in pages for target in linked_sources(page)}):
        add(uri(path), content=source_page(path))
    for path in JAVADOC.rglob("*"):
        # MkDocs would render the licences of the Javadoc's scripts as pages.
        if path.is_file():
            name = path.relative_to(JAVADOC).as_posix()
            add("javadoc/" + name + (".txt" if path.suffix == ".md" else ""), abs_src_path=str(path))
    add("assets/mermaid.js", abs_src_path=str(MERMAID))
    add("assets/balsa.css", abs_src_path=str(ROOT / "docs/site/balsa.css"))


def on_page_markdown(markdown, page, **_):
    if page.file.abs_src_path is None:
        return markdown
    directory = Path(page.file.abs_src_path).parent

    def relink(link):
        if not link["path"]:
            return link[0]
        target = (directory / link["path"]).resolve()
        if not target.exists() or not target.is_relative_to(ROOT):
            log.warning("%s links to %s, which is not in the repository", page.file.src_uri, link["path"])
            return link[0]
        return f"]({get_relative_url(uri(target), page.file.src_uri)}{link['anchor'] or ''})"

    for item in (page, *page.ancestors):
        if item.title in BOOSTS:
            page.meta["search"] = {"boost": BOOSTS[item.title]}
    return LIST_ITEM.sub(indent_by_four, LINK.sub(relink, markdown))


def on_page_content(html, page, **_):
    # Without this the theme would fetch Mermaid from another host.
    if 'class="mermaid"' in html:
        return f'{html}<script src="{get_relative_url("assets/mermaid.js", page.url)}"></script>'
    return html


def on_post_build(config):
    (worker,) = Path(config.site_dir).glob("assets/javascripts/workers/search.*.min.js")
    worker.write_text(read(ROOT / "docs/site/stop-words.js") + read(worker), encoding="utf-8")


def indent_by_four(item):
    """CommonMark aligns the content of a list item with its first line, and Python-Markdown needs four spaces."""
    indents = [len(spaces) for spaces in re.findall(r"\n( +)", item[0])]
    if not item["marker"] or not indents:
        return item[0]
    return re.sub(r"\n(?= )", "\n" + " " * (4 - min(indents)), item[0])


def uri(path):
    """The name on the site of a file of the repository."""
    if path in MOVED_PAGES:
        return MOVED_PAGES[path]
    if is_source(path):
        return f"source/{path.relative_to(ROOT).as_posix()}.md"
    return path.relative_to(DOCS).as_posix()


def is_source(path):
    return path not in MOVED_PAGES and not (path.is_relative_to(DOCS) and path.suffix in SERVED_AS_THEY_ARE)


def linked_sources(page):
    targets = ((page.parent / link["path"]).resolve() for link in LINK.finditer(read(page)) if link["path"])
    return [path for path in targets if path.exists() and path.is_relative_to(ROOT) and is_source(path)]


def source_page(path):
    """A page that shows a file, or every file of a directory. The project has no public repository to link to."""
    text = f"---\nsearch: {{exclude: true}}\nhide: [navigation]\n---\n# `{path.relative_to(ROOT).as_posix()}`\n\n"
    if path.is_file():
        return text + listing(path)
    for directory, children, names in os.walk(path):
        children[:] = sorted(child for child in children if child != "target")
        for file in (Path(directory, name) for name in sorted(names)):
            text += f"## `{file.relative_to(path).as_posix()}`\n\n{listing(file)}"
    return text


def listing(file):
    return f"````{LANGUAGES.get(file.suffix, 'text')}\n{read(file)}\n````\n\n"


def read(path):
    return path.read_text(encoding="utf-8")
