# What ./lab test unit, fmt and tidy add to environment.yml. It stands in for the sets unit, clang and style of packages.txt.
# clang-format and ShellCheck have Debian 12's versions, so that every machine asks for the same style.
channels:
  - conda-forge
  - nodefaults
dependencies:
  - rapidcheck=2023.4.13
  - benchmark=1.9
  - ccache
  - clangxx=22
  - compiler-rt=22
  - clang-tools=22
  - clang-format-19
  - shellcheck=0.9
  - git
