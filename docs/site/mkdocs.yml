# docs/site/build runs this. hooks.py adds the navigation and everything that is not under docs/.
site_name: Balsa
site_description: An embeddable Raft engine for Java
copyright: Apache License 2.0
docs_dir: ..
site_dir: ../../target/site
# docs/recovery.md#lost-data becomes recovery.html#lost-data.
use_directory_urls: false
exclude_docs: |
  *.txt
  /site/
watch: [../../architecture, ../../README.md, ../../ARCHITECTURE.md, ../../CHANGELOG.md, ../../CONTRIBUTING.md]
hooks: [hooks.py]

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false
  icon:
    logo: material/sail-boat
  features:
    - content.code.copy
    - navigation.footer
    - navigation.sections
    - navigation.tabs
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: blue grey
      toggle: { icon: material/weather-night, name: Dark mode }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue grey
      toggle: { icon: material/weather-sunny, name: Light mode }
extra_css: [assets/balsa.css]

plugins:
  - search:
      # Also splits keys and metric names, so that "election timeout" finds balsa.raft.election-timeout.
      separator: '[\s\-_,:;!?=\[\]()"`/]+|\.(?!\d)'

markdown_extensions:
  - sane_lists
  - pymdownx.highlight:
      pygments_lang_class: true
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
  - toc:
      permalink: true
      # The same anchors as in a repository browser.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
