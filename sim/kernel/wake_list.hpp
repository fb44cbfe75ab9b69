// Threads that want to know when something changes. They may belong to different processes.
#pragma once

#include <vector>

#include "engine/runtime/sync.hpp"

namespace drydock::sim {

// Unlike with a WaitList, a thread can be in several of these lists while it waits for one Event.
class WakeList {
 public:
  // Keeps the event in the list, for as long as both the entry and the list exist.
  class Entry {
   public:
    Entry(WakeList& list, Event& event) : list_(&list), event_(event) {
      list.entries_.push_back(this);
    }
    ~Entry() {
      if (list_ != nullptr) std::erase(list_->entries_, this);
    }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

   private:
    friend class WakeList;
    WakeList* list_;
    Event& event_;
  };

  WakeList() = default;
  ~WakeList() {
    for (Entry* const entry : entries_) entry->list_ = nullptr;
  }
  WakeList(const WakeList&) = delete;
  WakeList& operator=(const WakeList&) = delete;

  void wake_all() {
    ++wakes_;
    for (Entry* const entry : entries_) entry->event_.set();
  }
  // Returns how often `wake_all` has been called.
  std::uint64_t wakes() const { return wakes_; }

 private:
  std::vector<Entry*> entries_;
  std::uint64_t wakes_ = 0;
};

}  // namespace drydock::sim
