package ballots

import (
	"errors"
	"testing"
)

// The public pages query meetings through an OfficeReader, which lacks the actions of Meetings.
func TestMeetingsOfOfficeReader(t *testing.T) {
	meetings := MeetingsOf(new(OfficeReader))
	if _, ok := meetings.(readOnlyMeetings); !ok {
		t.Fatalf("got %T, want meetings that answer queries", meetings)
	}

	if _, err := meetings.Attend(t.Context(), Attending{}, nil); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("Attend returned %v, want %v", err, errors.ErrUnsupported)
	}
	if _, err := meetings.Chair(t.Context(), Chairing{}, nil); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("Chair returned %v, want %v", err, errors.ErrUnsupported)
	}
}
