// The version of this build. Only the program defines it; the installed library does not.
#pragma once

namespace drydock {

extern const char* const kVersion;
// The first digits of the commit, or "unknown" for a build outside a git checkout.
extern const char* const kCommit;

}  // namespace drydock
