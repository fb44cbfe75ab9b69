<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="a">
 <testsuite name="a." tests="1" failures="0" errors="0" skipped="0">
  <testcase classname="a." name="seed 1" />
 </testsuite>
</testsuites>
