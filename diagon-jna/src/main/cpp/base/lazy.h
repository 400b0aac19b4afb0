#pragma once

#include <atomic>
#include <memory>

namespace diagon {

// An immutable object that is created at its first use. Thread-safe without a lock: threads that come at the same time
// each create it, and one copy stays. If the creation throws, the next use tries again.
template <typename T>
class Lazy {
 public:
  Lazy() = default;
  Lazy(const Lazy&) = delete;
  ~Lazy() { delete value_.load(); }

  // Null before the first use.
  const T* find() const noexcept { return value_.load(std::memory_order_acquire); }
  // `create` returns a std::unique_ptr that is not null.
  template <typename F>
  const T& get(F&& create) const {
    const T* known = find();
    if (known != nullptr) return *known;
    std::unique_ptr<const T> created = create();
    return value_.compare_exchange_strong(known, created.get(), std::memory_order_acq_rel) ? *created.release()
                                                                                           : *known;
  }

 private:
  mutable std::atomic<const T*> value_{nullptr};
};

}  // namespace diagon
