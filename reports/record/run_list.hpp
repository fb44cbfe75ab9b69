// The runs of one cell. They are either in memory, or read from a source one at a time.
#pragma once

#include <any>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

// A reference from an iterator is valid only until that iterator moves or is destroyed. To use a
// run for longer, keep a copy of the iterator, or call `keep`.
class RunList {
 public:
  using Source = std::function<RunResult(std::size_t index)>;
  using TextSource = std::function<std::string(std::size_t index)>;

  class Iterator {
   public:
    using value_type = RunResult;
    using difference_type = std::ptrdiff_t;

    Iterator() = default;
    const RunResult& operator*() const {
      if (!list_->source_) return list_->held_[index_];
      if (!run_) run_ = list_->read(index_);
      return *run_;
    }
    const RunResult* operator->() const { return &**this; }
    Iterator& operator++() { return *this = Iterator(list_, index_ + 1); }
    Iterator operator++(int) { return std::exchange(*this, Iterator(list_, index_ + 1)); }
    bool operator==(const Iterator& other) const { return index_ == other.index_; }

   private:
    friend class RunList;
    Iterator(const RunList* list, std::size_t index) : list_(list), index_(index) {}

    const RunList* list_ = nullptr;
    std::size_t index_ = 0;
    mutable std::shared_ptr<const RunResult> run_;
  };

  RunList() = default;
  RunList(std::initializer_list<RunResult> runs) : held_(runs) {}
  explicit RunList(std::vector<RunResult> runs) : held_(std::move(runs)) {}
  // `source` is called with indexes below `count`, and may be asked for the same run many times.
  RunList(std::size_t count, Source source, TextSource json = {})
      : source_(std::move(source)), json_(std::move(json)), count_(count) {}

  std::size_t size() const { return source_ ? count_ : held_.size(); }
  bool empty() const { return size() == 0; }
  Iterator begin() const { return {this, 0}; }
  Iterator end() const { return {this, size()}; }

  // Returns the text of a run in result.json if a worker has prepared it, or else an empty string.
  std::string prepared_json(std::size_t index) const {
    return source_ && json_ ? json_(index) : "";
  }

  // The next four keep the run in memory. The reference is valid until the list is changed.
  const RunResult& at(std::size_t index) const {
    if (!source_ || index >= count_) return held_.at(index);
    std::shared_ptr<const RunResult>& run = kept_[index];
    if (!run) run = read(index);
    return *run;
  }
  const RunResult& operator[](std::size_t index) const { return at(index); }
  const RunResult& front() const { return at(0); }
  const RunResult& keep(const Iterator& run) const { return at(run.index_); }

  // Returns `kCompute(*this)`, which must depend only on the runs. A list with a source keeps the
  // latest such result. Runs in memory can be edited at any time, so their result is never kept.
  template <auto kCompute>
  auto cached() const {
    using Value = decltype(kCompute(*this));
    struct Cached {
      Value value;
    };
    if (!source_) return kCompute(*this);
    if (std::any_cast<Cached>(&cached_) == nullptr) cached_ = Cached{kCompute(*this)};
    return std::any_cast<const Cached&>(cached_).value;
  }

  // Reads all runs into memory, so that they can be changed.
  std::vector<RunResult>& edit() {
    for (std::size_t i = 0; source_ && i < count_; ++i) held_.push_back(source_(i));
    source_ = nullptr;
    return held_;
  }
  void push_back(RunResult run) { edit().push_back(std::move(run)); }

 private:
  // The last run is cached, so a cell with one large run reads it only once.
  std::shared_ptr<const RunResult> read(std::size_t index) const {
    if (!last_ || last_index_ != index) last_ = std::make_shared<RunResult>(source_(index));
    last_index_ = index;
    return last_;
  }

  std::vector<RunResult> held_;  // It is empty if there is a source.
  Source source_;
  TextSource json_;
  std::size_t count_ = 0;
  mutable std::map<std::size_t, std::shared_ptr<const RunResult>> kept_;
  mutable std::shared_ptr<const RunResult> last_;
  mutable std::size_t last_index_ = 0;
  mutable std::any cached_;
};

}  // namespace drydock::reports
