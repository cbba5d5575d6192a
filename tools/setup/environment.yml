# The toolchain that ./lab creates in .lab/toolchain when the system's own packages will not do (toolchain.sh).
# It stands in for the sets book, build and exercise of packages.txt.
# Python stays at 3.14, like the book's editor, until conda-forge builds gdb for 3.15. RapidCheck needs GoogleTest 1.17.
channels:
  - conda-forge
  - nodefaults
dependencies:
  - python=3.14
  - gxx=16
  - binutils
  - cmake=4
  - ninja=1
  - libboost-headers=1.91
  - cli11=2.7
  - spdlog=1.17
  - tomlplusplus=3
  - libseccomp=2
  - gtest=1.17
  - gmock=1.17
  - patch
  - curl
