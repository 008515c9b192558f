package records_test

import (
	"testing"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

func TestStandingInWords(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		is   records.Standing
		want string
	}{
		{records.Standing{State: records.Recorded, Backers: 1, Quorum: 3, Cosigners: 4},
			"recorded: 1 of 4 cosigners vouch for it; 3 make it backed"},
		{records.Standing{State: records.Backed, Backers: 3, Quorum: 3, Cosigners: 4}, "backed: 3 of 4 cosigners vouch for it"},
		{records.Standing{State: records.Backed, Lapsed: true, Backers: 3, Quorum: 3, Cosigners: 4},
			"confirmed, by what this node holds; a confirmer was frozen since. 3 of 4 cosigners vouch for it"},
		{records.Standing{State: records.Confirmed, Backers: 4, Quorum: 3, Cosigners: 4}, "confirmed"},
	} {
		if got := c.is.String(); got != c.want {
			t.Errorf("%+v is %q, want %q", c.is, got, c.want)
		}
	}
}

func TestLasting(t *testing.T) {
	t.Parallel()
	now := time.Unix(1795310564, 0)
	since := livecount.Since{At: now.Add(-90 * time.Second)}
	if got, want := health.Lasting(since, now), "for 1m30s"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	since.AtStart = true
	if got, want := health.Lasting(since, now), "since this node was started, 1m30s ago, or longer"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
