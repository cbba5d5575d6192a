// What the README documents about the shipped core.
#pragma once

#include "scenario.hpp"

namespace store {

Topic new_cluster_topic();   // scenarios_operators.cpp
Topic rollback_topic();      // scenarios_operators.cpp
Topic failover_topic();      // scenarios_failover.cpp
Topic disk_health_topic();   // scenarios_failover.cpp
Topic requests_topic();      // scenarios_requests.cpp
Topic anti_entropy_topic();  // scenarios_storage.cpp
Topic snapshots_topic();     // scenarios_storage.cpp
Topic client_topic();        // scenarios_client.cpp

}  // namespace store
