# What ./lab test unit, fmt and tidy add to environment.yml. It stands in for the sets unit, clang and style of packages.txt.
channels:
  - conda-forge
  - nodefaults
dependencies:
  - rapidcheck=2023.4.13
  - benchmark=1.9
  - ccache
  - clangxx=19
  - compiler-rt=19
  - clang-tools=19
  - shellcheck=0.9
  - git
