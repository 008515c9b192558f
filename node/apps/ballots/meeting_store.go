package ballots

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"sync"
	"sync/atomic"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// AgendaDir is the subdirectory of the data directory that holds one agenda per meeting.
const AgendaDir = "meetings"

// EmptyAgenda replaces the agenda of an erased meeting. The opened items then come from the ledger.
const EmptyAgenda = `{"version":1,"items":[]}`

const (
	agendaVersion = 1
	maxAgendaFile = 32 << 20 // bytes
)

// Venue holds a node's local state of meetings: their agendas, and what phones are waiting for. All
// [Elections] of a ledger must share one.
type Venue struct {
	meetingCache
	crowd atomic.Pointer[Crowd]
}

// meetingCache is the part of a [Venue] that queries use. It loads agendas but cannot save them, and
// keeps everything else in memory.
type meetingCache struct {
	data string // the data directory; empty if agendas cannot be stored

	mu        sync.Mutex
	agendas   map[record.ContentID]*agenda // by the meeting's first ID; immutable
	changed   chan struct{}                // closed when an agenda is saved
	watches   map[record.ContentID]*stateWatch
	results   map[record.ContentID]*itemCount
	disposals map[disposalKey]election.Disposal
	keys      map[record.ContentID]keyProgress // by meeting
}

// Crowd describes the open meetings, whose members need more requests and connections than a node
// otherwise allows.
type Crowd struct {
	Present  int // members
	Absent   int // members who have not checked in, and whose phones may be waiting
	Openings int // items opened so far
}

// NewVenue returns the venue of a data directory. If data is empty, it has no agendas.
func NewVenue(data string) *Venue {
	v := &Venue{meetingCache: meetingCache{
		data:      data,
		agendas:   map[record.ContentID]*agenda{},
		changed:   make(chan struct{}),
		watches:   map[record.ContentID]*stateWatch{},
		results:   map[record.ContentID]*itemCount{},
		disposals: map[disposalKey]election.Disposal{},
		keys:      map[record.ContentID]keyProgress{},
	}}
	v.crowd.Store(new(Crowd))
	return v
}

// Crowd returns the size of the open meetings, as [RunMeetings] last saw it.
func (v *Venue) Crowd() Crowd { return *v.crowd.Load() }

// agendaChanged returns a channel that is closed when an agenda is next saved.
func (v *meetingCache) agendaChanged() <-chan struct{} {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.changed
}

func (v *meetingCache) file(meeting record.ContentID) string {
	return filepath.Join(v.data, AgendaDir, meeting.String()+".json")
}

// agenda returns a copy of a meeting's agenda, which is empty if none was saved.
func (v *meetingCache) agenda(meeting record.ContentID) (*agenda, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.agendas[meeting] == nil {
		a, err := v.read(meeting)
		if err != nil {
			return nil, err
		}
		v.agendas[meeting] = a
	}
	return v.agendas[meeting].clone(), nil
}

func (v *meetingCache) read(meeting record.ContentID) (*agenda, error) {
	a := &agenda{Version: agendaVersion}
	if v.data == "" {
		return a, nil
	}
	found, err := jsonfile.Read(v.file(meeting), maxAgendaFile, a)
	if err != nil {
		return nil, err
	}
	if !found {
		return a, nil
	}

	if a.Version > agendaVersion {
		return nil, &durable.NewerError{Version: a.Version, Known: agendaVersion}
	}
	if err := a.validate(); err != nil {
		return nil, &durable.DamageError{Path: v.file(meeting), Detail: err.Error()}
	}
	return a, nil
}

// save stores a meeting's agenda durably.
func (v *Venue) save(meeting record.ContentID, a *agenda) error {
	if v.data == "" {
		return errors.ErrUnsupported
	}
	raw, err := json.Marshal(a)
	if err != nil {
		return err
	}
	if len(a.Entries) > maxAgenda || len(raw) > maxAgendaFile {
		return problem.Refuse(problem.ClassUsage, "agenda-full", "hold another meeting", "an agenda has at most %d items", maxAgenda)
	}
	if err := durable.MkdirAll(filepath.Join(v.data, AgendaDir)); err != nil {
		return err
	}
	if err := durable.WriteFile(v.file(meeting), raw, 0o600); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.agendas[meeting] = a.clone()
	close(v.changed)
	v.changed = make(chan struct{})
	return nil
}
