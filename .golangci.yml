# make check applies go vet and staticcheck to all code, and the other linters to the code that is newer than this
# file's last change. Older code keeps its form, also if a script has only moved it or renamed what it uses.
version: "2"
run:
  allow-parallel-runners: true
linters:
  enable: [lll]
  settings:
    lll:
      line-length: 120
    staticcheck:
      # The default checks, without ST1005 on how Go words errors: ours are often Redis's own words.
      checks: [all, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -ST1005]
  exclusions:
    rules:
      # These tests are written to be copied. The lab itself fails a test that ignores the error of a fault.
      - path: ^((exercises/practice/shop|lab/examples)/.*|lab/inproc/manual)_test\.go$
        linters: [errcheck]
      # These tests discard errors on purpose, to see what the lab does about that.
      - path: ^(lab/inproc/(strict|loan|ignored_errors)|docker/same_verdicts)_test\.go$
        linters: [errcheck]
      # Learners have this file in a released edition, so it can't get a nolint comment.
      - path: ^exercises/practice/shop/26_move_slot_test\.go$
        text: SA1019
      # These files are frozen copies of a released manual's examples.
      - path: ^\.ci/promise/(fragments|guide|linked_files|shared_lab|simulated)_test\.go$
        linters: [errcheck, lll]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
