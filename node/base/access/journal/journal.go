// Package journal is a node's audit log: who did what in the party's name, when, through which
// interface, and with what outcome. It serves the party itself, for example to find out who changed
// a user's roles or imported an old server. Other parties hold the node accountable regardless of
// its journal.
//
// This package is internal to pyvnode, and can change with every release.
//
// The journal is the append-only file [File] in the data directory, readable only by its owner,
// with one JSON object per line. Each line is durable before [Journal.Append] returns. Several
// processes may append concurrently, such as a command and a running node. A line never contains a
// password, code, key or other secret, and is at most [MaxLine] bytes long. Non-printable
// characters are escaped, so untrusted text cannot break out of its field or control a terminal.
//
// A crash can leave a partial line at the end of the file. It was never acknowledged, so readers
// skip it and the next append terminates it. The file is not tamper-evident: anyone who can write
// it also has the node's key.
package journal

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"pyvnode/ledger/durable"
)

const (
	// File is the name of the journal in a data directory.
	File = "journal.jsonl"
	// LockFile is the name of the empty file that is locked while appending.
	LockFile = "journal.lock"
	// MaxLine is the maximum length of a line in bytes, including the newline. Long fields are
	// truncated.
	MaxLine = 4096

	maxShort = 300  // encoded bytes of a short field
	maxLong  = 1200 // encoded bytes of a long field
)

// Way is the interface through which an action was taken.
type Way string

// The values of Way.
const (
	Command  Way = "command"  // a pyvnode command on the data directory
	Socket   Way = "socket"   // a command through the running node
	Original Way = "original" // a client of the original protocol
	Web      Way = "web"      // the console or its API
	Itself   Way = "node"     // the node itself
)

// The values of [Entry.Outcome].
const (
	Done   = "done"
	Failed = "failed"
)

// Entry is a line of the journal.
type Entry struct {
	Time time.Time `json:"time"` // when the action ended, in UTC; set by [Journal.Append]
	Way  Way       `json:"way"`
	// Who is the actor: the operating system user on the command line, the node's user in the
	// original protocol.
	Who string `json:"who"`
	// From is the actor's network address, if any.
	From    string `json:"from,omitempty"`
	What    string `json:"what"`             // such as "user add"
	On      string `json:"on,omitempty"`     // the target of the action
	Detail  string `json:"detail,omitempty"` // such as the roles granted
	Outcome string `json:"outcome"`          // [Done] or [Failed]
	Error   string `json:"error,omitempty"`  // why it failed
}

// SystemUser returns the name of the operating system user, for [Entry.Who].
func SystemUser() string {
	u, err := user.Current()
	switch {
	case err != nil:
		return "operator"
	case u.Username == "":
		return "user " + u.Uid
	}
	return u.Username
}

// Journal is the journal of a data directory. It is safe for concurrent use.
type Journal struct {
	dir string
	now func() time.Time
}

// Open returns the journal of a data directory, without touching any file. A nil now means
// [time.Now].
func Open(dir string, now func() time.Time) (*Journal, error) {
	dir, err := filepath.Abs(dir) // locks are identified by path
	if err != nil {
		return nil, err
	}
	if now == nil {
		now = time.Now
	}
	return &Journal{dir: dir, now: now}, nil
}

func (j *Journal) path() string { return filepath.Join(j.dir, File) }

// WriteError reports that an action could not be recorded. If Done is set, the action succeeded
// anyway.
type WriteError struct {
	Path string
	What string
	Done bool
	Err  error
}

func (e *WriteError) Error() string {
	if e.Done {
		return fmt.Sprintf("%s was done, but could not be recorded in %s: %v", e.What, e.Path, e.Err)
	}
	return fmt.Sprintf("%s was not done, because it cannot be recorded in %s: %v", e.What, e.Path, e.Err)
}

// Unwrap returns the underlying error.
func (e *WriteError) Unwrap() error { return e.Err }

// Do calls do and records the outcome. If the journal is not writable, it does not call do. Journal
// failures, before or after do, are a [*WriteError]; any other error comes from do.
func (j *Journal) Do(ctx context.Context, e Entry, do func() error) error {
	if err := j.Ready(e.What); err != nil {
		return err
	}
	err := do()
	return errors.Join(err, j.Note(ctx, e, err))
}

// Ready returns a [*WriteError] if the journal is not writable, so that the caller can skip the
// action.
func (j *Journal) Ready(what string) error {
	f, _, err := j.open()
	if err == nil {
		err = f.Close()
	}
	if err != nil {
		return &WriteError{Path: j.path(), What: what, Err: err}
	}
	return nil
}

// Note records the outcome of a finished action. Any error is a [*WriteError].
func (j *Journal) Note(ctx context.Context, e Entry, ended error) error {
	e.Outcome = Done
	if ended != nil {
		e.Outcome, e.Error = Failed, ended.Error()
	}
	// The action has happened, so record it even if the caller has gone away.
	if err := j.Append(context.WithoutCancel(ctx), e); err != nil {
		return &WriteError{Path: j.path(), What: e.What, Done: ended == nil, Err: err}
	}
	return nil
}

// open opens the file for appending, creating it if necessary. It must be a regular file that only
// its owner can access.
func (j *Journal) open() (f *os.File, info fs.FileInfo, err error) {
	if info, err := os.Lstat(j.path()); err == nil && !info.Mode().IsRegular() { // opening a pipe would block
		return nil, nil, errors.New("it is not a regular file")
	}
	f, err = os.OpenFile(j.path(), os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return nil, nil, err
	}
	err = durable.Give(j.path(), j.dir)
	if err == nil {
		info, err = f.Stat()
	}
	if err == nil {
		err = durable.CheckPrivate(j.path(), info)
	}
	if err != nil {
		return nil, nil, errors.Join(err, f.Close())
	}
	return f, info, nil
}

// Append adds an entry with the current time, and returns once it is durable. A failed append
// leaves the file unchanged, or with a partial line as after a crash.
func (j *Journal) Append(ctx context.Context, e Entry) (err error) {
	unlock, err := durable.Lock(ctx, filepath.Join(j.dir, LockFile))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	f, info, err := j.open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	e.Time = j.now()
	line, err := encode(e)
	if err != nil {
		return err
	}
	size := info.Size()
	if size > 0 {
		var last [1]byte
		if _, err := f.ReadAt(last[:], size-1); err != nil {
			return err
		}
		if last[0] != '\n' { // a crash left a partial line
			line = append([]byte{'\n'}, line...)
		}
	}
	if _, err := f.Write(line); err != nil {
		return errors.Join(err, f.Truncate(size))
	}
	if err := f.Sync(); err != nil {
		return err
	}
	if size == 0 {
		return durable.SyncDir(j.dir)
	}
	return nil
}

// encode encodes an entry as a line.
func encode(e Entry) ([]byte, error) {
	e.Time = e.Time.UTC().Truncate(time.Millisecond)
	for _, text := range []*string{(*string)(&e.Way), &e.Who, &e.From, &e.What, &e.On, &e.Outcome} {
		*text = cut(*text, maxShort)
	}
	e.Detail, e.Error = cut(e.Detail, maxLong), cut(e.Error, maxLong)
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(e); err != nil {
		return nil, err
	}
	line := append(escape(out.String()), '\n')
	if len(line) > MaxLine {
		return nil, fmt.Errorf("journal line too long: %d bytes", len(line))
	}
	return line, nil
}

// cut makes text valid UTF-8 and truncates it to at most most bytes once encoded.
func cut(text string, most int) string {
	const end = "…"
	taken, before := 0, 0 // before: where to cut so that end fits
	long := len(text) > most
	if long { // avoid scanning all of a long text
		at := most
		for at > most-utf8.UTFMax && !utf8.RuneStart(text[at]) {
			at--
		}
		text = text[:at]
	}
	text = strings.ToValidUTF8(text, "\ufffd")
	for i, r := range text {
		if taken <= most-len(end) {
			before = i
		}
		switch {
		case r > 0xffff && !unicode.IsPrint(r):
			taken += 12
		case !unicode.IsPrint(r):
			taken += 6
		case r == '"' || r == '\\':
			taken += 2
		default:
			taken += utf8.RuneLen(r)
		}
		if taken > most {
			return text[:before] + end
		}
	}
	switch {
	case !long:
		return text
	case taken <= most-len(end):
		return text + end
	}
	return text[:before] + end
}

// escape replaces non-printable characters in a JSON line with escapes. They occur only inside
// strings.
func escape(line string) []byte {
	var out []byte
	for _, r := range strings.TrimSuffix(line, "\n") {
		switch {
		case unicode.IsPrint(r):
			out = utf8.AppendRune(out, r)
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			out = fmt.Appendf(out, `\u%04x\u%04x`, high, low)
		default:
			out = fmt.Appendf(out, `\u%04x`, r)
		}
	}
	return out
}

// Query selects journal entries.
type Query struct {
	Since time.Time // only entries at or after this time
	Limit int       // only the newest Limit entries; 0 means all
}

// LineError reports a malformed journal line. Reading continues after it.
type LineError struct {
	Line   int // 1-based
	Detail string
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d of %s: %s", e.Line, File, e.Detail) }

// Read yields entries from oldest to newest, holding at most q.Limit in memory. Iteration continues
// after a [*LineError] and stops at any other error. A missing journal is empty.
func (j *Journal) Read(ctx context.Context, q Query) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		f, err := os.Open(j.path())
		if errors.Is(err, fs.ErrNotExist) {
			return
		}
		if err != nil {
			yield(Entry{}, err)
			return
		}
		defer func() { _ = f.Close() }() // opened for reading only
		var newest []Entry               // ring buffer for q.Limit
		next := 0
		for e, err := range lines(ctx, f) {
			switch {
			case err != nil:
				if !yield(Entry{}, err) || !errors.As(err, new(*LineError)) {
					return
				}
			case e.Time.Before(q.Since):
			case q.Limit <= 0:
				if !yield(e, nil) {
					return
				}
			case len(newest) < q.Limit:
				newest = append(newest, e)
			default:
				newest[next] = e
				next = (next + 1) % q.Limit
			}
		}
		for i := range newest {
			if !yield(newest[(next+i)%len(newest)], nil) {
				return
			}
		}
	}
}

// lines parses complete lines. It skips a final partial line, which was never acknowledged.
func lines(ctx context.Context, r io.Reader) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		in := bufio.NewReaderSize(r, MaxLine)
		for n := 1; ; n++ {
			if ctx.Err() != nil {
				yield(Entry{}, context.Cause(ctx))
				return
			}
			line, err := in.ReadSlice('\n')
			tooLong := errors.Is(err, bufio.ErrBufferFull)
			for errors.Is(err, bufio.ErrBufferFull) {
				line, err = in.ReadSlice('\n')
			}
			if errors.Is(err, io.EOF) {
				return
			}
			if err != nil {
				yield(Entry{}, err)
				return
			}
			var e Entry
			switch {
			case tooLong:
				err = &LineError{n, fmt.Sprintf("it is longer than %d bytes", MaxLine)}
			case json.Unmarshal(line, &e) != nil, e.Time.IsZero(), e.What == "", e.Outcome == "":
				e, err = Entry{}, &LineError{n, "malformed entry; perhaps a crash cut it off"}
			}
			if !yield(e, err) {
				return
			}
		}
	}
}
