lab_harness(reconnect SOLUTION exercises/reconnect/solution)
