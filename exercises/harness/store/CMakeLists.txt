lab_harness(store SOLUTION examples/02-store/stages/1-one-node LINKS store_scripts store_child store_lines)
