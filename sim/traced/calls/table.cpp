#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {

const std::map<Word, CallEntry>& call_table() {
  static const std::map<Word, CallEntry> table = [] {
    std::map<Word, CallEntry> entries;
    for (const auto family :
         {attribute_calls, counter_calls, descriptor_calls, exec_calls,    file_calls,
          futex_calls,     io_calls,      link_calls,       lock_calls,    machine_calls,
          memory_calls,    name_calls,    polling_calls,    process_calls, shared_memory_calls,
          signal_calls,    socket_calls,  status_calls,     thread_calls,  time_calls,
          timer_calls}) {
      for (const CallEntry& entry : family()) {
        const bool is_new = entries.emplace(entry.number, entry).second;
        ENSURE(is_new);
      }
    }
    return entries;
  }();
  return table;
}

const CallEntry* find_call(Word number) {
  static const std::vector<const CallEntry*> by_number = [] {
    std::vector<const CallEntry*> entries(call_table().rbegin()->first + 1);
    for (const auto& [its_number, entry] : call_table()) entries[its_number] = &entry;
    return entries;
  }();
  return number >= 0 && number < std::ssize(by_number) ? by_number[number] : nullptr;
}

}  // namespace drydock::sim::traced
