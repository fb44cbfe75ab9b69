// Threads that want to know when something changes. They may belong to different processes.
#pragma once

#include <vector>

#include "engine/runtime/sync.hpp"

namespace drydock::sim {

// Unlike with a WaitList, a thread can be in several of these lists while it waits for one Event.
class WakeList {
 public:
  // Keeps the event in the list, which must outlive this object.
  class Entry {
   public:
    Entry(WakeList& list, Event& event) : list_(list), event_(event) {
      list_.events_.push_back(&event_);
    }
    ~Entry() { std::erase(list_.events_, &event_); }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

   private:
    WakeList& list_;
    Event& event_;
  };

  void wake_all() const {
    for (Event* const event : events_) event->set();
  }

 private:
  std::vector<Event*> events_;
};

}  // namespace drydock::sim
