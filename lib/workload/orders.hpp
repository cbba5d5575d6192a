// What the workloads about an order that spans several services share.
#pragma once

#include "workload/workload.hpp"

namespace workload {

/// Adds the settings. The `readers` roles get a final `read`. If the shop is not one of
/// them, it gets a final order, which runs at the same time as those reads.
Workload order_workload(Workload workload, const std::vector<std::string>& readers);

/// The index of the final read that `node` has served, if it has.
std::optional<std::size_t> final_read(const History& history, const std::string& node);

/// Reports the first read at `node` whose list `field` lacks an item that the node had listed
/// before the read began. An item may be in a list several times.
void check_stays_listed(const History& history, const std::string& node, const char* field,
                        const char* promise, Violations& found);

}  // namespace workload
