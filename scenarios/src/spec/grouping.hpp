// Sorts the files of brokers into groups by brokerName, as RocketMQ's name server does.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// One broker, as far as its file identifies it.
struct GroupMember {
  std::size_t index = 0;  // The index of its file.
  std::string id;        // Such as "brokerId=1". Empty if it is not known before the broker starts.
  bool elected = false;  // Its role is decided by a controller or by DLedger.
  bool slave = false;
};

// Returns the members by their brokerName, in the order of their files, and refuses nothing. The
// name is empty for brokers that use their host's name.
using BrokersByName = std::map<std::string, std::vector<GroupMember>>;
BrokersByName brokers_by_name(const UserConfigurations& files);

struct GroupFiles {
  // The group's name in a drill: its brokerName, or else the name of the master's file. Characters
  // that a scenario does not allow are replaced, and no two groups have the same name.
  std::string name;
  UserConfiguration master;               // Its name is empty if the user gave none.
  std::vector<UserConfiguration> slaves;  // In the order in which they were given.
};

// Throws InputError if the file selects a mode that the model lacks. Such a mode has other roles,
// so call this before group_files can complain about them.
void refuse_missing_mode(const UserConfiguration& file, const Settings& settings);

// Returns the groups in the order of their names. A file is a slave's if its target or else its
// brokerRole says so. With one master or none, all files form one group whatever their names, and
// the drill shows what a wrong name does. Throws InputError for two masters with one name, a slave
// without a master, or two slaves with one id.
std::vector<GroupFiles> group_files(const UserConfigurations& files, const Settings& settings);

}  // namespace drydock::scenarios
