# The checks are listed by name because all of bugprone-* is too slow for the gate. The checks that are
# left out concern style, the C library or features that this project does not use.
Checks:
  - '-*'
  - bugprone-copy-constructor-init
  - bugprone-dangling-handle
  - bugprone-empty-catch
  - bugprone-fold-init-type
  - bugprone-forwarding-reference-overload
  - bugprone-inaccurate-erase
  - bugprone-incorrect-roundings
  - bugprone-integer-division
  - bugprone-macro-parentheses
  - bugprone-macro-repeated-side-effects
  - bugprone-misplaced-widening-cast
  - bugprone-move-forwarding-reference
  - bugprone-optional-value-conversion
  - bugprone-parent-virtual-call
  - bugprone-posix-return
  - bugprone-redundant-branch-condition
  - bugprone-return-const-ref-from-parameter
  - bugprone-signed-char-misuse
  - bugprone-sizeof-container
  - bugprone-sizeof-expression
  - bugprone-string-constructor
  - bugprone-string-integer-assignment
  - bugprone-string-literal-with-embedded-nul
  - bugprone-suspicious-memory-comparison
  - bugprone-suspicious-memset-usage
  - bugprone-suspicious-missing-comma
  - bugprone-suspicious-stringview-data-usage
  - bugprone-swapped-arguments
  - bugprone-terminating-continue
  - bugprone-throw-keyword-missing
  - bugprone-too-small-loop-variable
  - bugprone-unchecked-optional-access
  - bugprone-undefined-memory-manipulation
  - bugprone-unhandled-self-assignment
  - bugprone-unused-local-non-trivial-variable
  - bugprone-unused-raii
  - bugprone-use-after-move
  - bugprone-virtual-near-miss
  - performance-for-range-copy
  - performance-implicit-conversion-in-loop
  - performance-inefficient-algorithm
  - performance-move-const-arg
  - performance-move-constructor-init
  - performance-no-automatic-move
  - performance-noexcept-move-constructor
  - performance-unnecessary-copy-initialization
CheckOptions:
  performance-move-const-arg.CheckTriviallyCopyableMove: false
# clang_tidy.py drops the findings in released headers.
HeaderFilterRegex: '.*'
