# shellcheck shell=dash
# The Linux backend with the kernel's native multipathing, which is Debian's default.
# programs: tests/kernel/kernel-contract
# kernel: nvme_core.multipath=Y

gtest kernel-contract --gtest_filter='NvmeMultipath.*'
