package operations

import "context"

// IsDryRun exports isDryRun.
var IsDryRun = isDryRun

// WithWork returns a copy of the entry whose work is replaced.
func (e Entry) WithWork(work func(each func(any) error) error) *Entry {
	e.do = func(_ context.Context, _ *Call, _, _ any, each func(any) error) error { return work(each) }
	return &e
}

// Entry returns the step's entry.
func (s Step) Entry() *Entry { return s.op.Entry }
