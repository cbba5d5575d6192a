lab_harness(consensus SOLUTION examples/04-consensus/stages/3-disk LINKS raft_any_sim raft_child raft_lines)
