# Run site/build. hooks.py adds the pages, and takes the navigation from docs/README.md.
site_name: Reknit
site_description: Fault tolerance for Java, by annotation
docs_dir: static
site_dir: ../target/manual
hooks: [hooks.py]

theme:
  name: material
  font: false
  icon:
    logo: material/shield-check-outline
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo

extra_css: [manual.css]
extra:
  generator: false
  # The offline plugin loads a script from the internet unless a name here contains "iframe-worker".
  polyfills: [iframe-worker.js, search-query.js]

plugins:
  - search:
      separator: '[\s\-,:;!?=\[\]()"`/@.]+'
      # No stemmer: queries match by prefix, and would miss a stem that is shorter than the word.
      pipeline: [stopWordFilter, trimmer]
      # By default, one word in a heading outranks a section that has all the words.
      fields:
        title: {boost: 4}
  - offline

markdown_extensions:
  - tables
  - pymdownx.highlight:
      pygments_lang_class: true
  - pymdownx.superfences
  - pymdownx.tasklist:
      custom_checkbox: true
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
