package lifetime

import (
	"context"
	"io"
	"testing"
)

func TestContextOfATaskLastsUntilItsPeriodEnds(t *testing.T) {
	s := New(t.Context(), nil)
	contextOfTask := func() (got context.Context) {
		s.StartTask(func(ctx context.Context) error {
			got = ctx
			return nil
		})
		s.Join()
		return got
	}
	before := contextOfTask()
	mark := s.Mark()
	during := contextOfTask()
	if before.Err() != nil || during.Err() != nil {
		t.Fatalf("the contexts have ended with their tasks: %v, %v", before.Err(), during.Err())
	}
	s.EndSince(mark, func(io.Closer) bool { return false })
	if after := contextOfTask(); before.Err() != nil || during.Err() == nil || after.Err() != nil {
		t.Errorf("errors = %v, %v, %v, want only the second context ended", before.Err(), during.Err(), after.Err())
	}
}
