# Added to environment.yml for ./lab exercise debug.
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gdb
