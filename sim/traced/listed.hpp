// A base class that keeps a list of all objects of a type, so that a snapshot can find them.
#pragma once

#include <vector>

namespace drydock::sim::traced {

// Each thread has its own list, because it is the only tracer of the programs that it has started.
template <class T>
class Listed {
 public:
  Listed(const Listed&) = delete;
  Listed& operator=(const Listed&) = delete;

  // Returns the objects in the order of their construction.
  static std::vector<T*> all() {
    std::vector<T*> objects;
    for (Listed* const each : list()) objects.push_back(static_cast<T*>(each));
    return objects;
  }

 private:
  friend T;
  Listed() { list().push_back(this); }
  ~Listed() { std::erase(list(), this); }

  static std::vector<Listed*>& list() {
    thread_local std::vector<Listed*> objects;
    return objects;
  }
};

}  // namespace drydock::sim::traced
