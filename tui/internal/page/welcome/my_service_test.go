package welcome_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestMyServiceSurvivesAFailover(t *testing.T) {
	quick := lab.Set("down-after-milliseconds", "1500")
	again := lab.Set("failover-timeout", "5000")         // retry a tie
	l := inproc.Run(t, lab.Sentinel(3, 2, quick, again)) // real nodes
	service := l.FailoverClient(lab.MyMaster)            // yours
	old := l.Master(t)
	old.Kill()
	_, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr())
	if err != nil {
		t.Fatal(err) // the error says what prevents the failover
	}
	if err := service.Set(t.Context(), "k", "v", 0).Err(); err != nil {
		t.Error("write to the new master:", err)
	}
}
