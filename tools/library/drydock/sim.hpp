// Tests of your own programs on simulated hosts, disks and networks; see docs/guide/own-code.md.
#pragma once

#include "tools/library/assertions.hpp"
#include "tools/library/process.hpp"
#include "tools/library/search.hpp"
#include "tools/library/simulation.hpp"
