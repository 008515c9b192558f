package election

import (
	"time"

	"pyvnode/ledger/record"
)

// Gap is a party's notice that its node was restored from a backup while a ballot was unfinished.
// Votes that only this node received between From and Until are lost. No count reads the notice.
type Gap struct {
	Ballot record.ContentID
	From   time.Time // when the backup was made
	Until  time.Time // when it was restored
}

// Payload returns the payload of the record that states the gap.
func (g *Gap) Payload() (*record.Dict, error) {
	return act(ActionRestored).
		text(fieldSubject, g.Ballot.String()).
		text(fieldGapFrom, g.From.UTC().Format(time.RFC3339)).
		text(fieldGapUntil, g.Until.UTC().Format(time.RFC3339)).
		checked(KindBallot)
}

func (f *fields) gap() *Gap {
	return &Gap{Ballot: f.ID(fieldSubject), From: f.utcTime(fieldGapFrom), Until: f.utcTime(fieldGapUntil)}
}

// utcTime rejects other zones, whose offset could move a time out of the range of RFC 3339.
func (f *fields) utcTime(key string) time.Time {
	t, err := time.Parse("2006-01-02T15:04:05Z", f.Text(key, MaxName, true))
	if err != nil {
		f.Bad("%s is not an RFC 3339 time in UTC", key)
	}
	return t
}
