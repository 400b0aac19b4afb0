#pragma once

#include "diagon/diagon.h"

// Asks the host about the request of the calling thread. Without a host, all requests are in one group, and none waits.
namespace diagon::scheduler {

void set(diagon_group_source group, diagon_await_turn await_turn) noexcept;

diagon_group group() noexcept;

// Lets the host pause this thread. Returns false if the pause goes on. Most calls only read a coarse clock.
bool await_turn() noexcept;

// A thread that the engine has started works for this group, and never calls the host.
void adopt(const diagon_group& group) noexcept;

}  // namespace diagon::scheduler
