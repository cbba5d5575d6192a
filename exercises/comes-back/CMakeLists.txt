lab_harness(comes-back SOLUTION exercises/comes-back/solution)
