// Package operations is the table of everything that changes a node or exports personal data, and
// of the queries that the local socket and the HTTP API share. Commands, pages and both APIs only
// parse an input, run an entry and render its output. The entry checks the caller's role, validates
// the input, keeps names private and writes the journal.
//
// This package is internal to pyvnode, and can change with every release.
package operations

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"reflect"
	"slices"

	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records/intake"
)

// defaultMaxBody is the default size limit of a request in bytes. A ballot draft is the largest.
const defaultMaxBody = 2 << 20

// smallBody is the size in bytes above which [Spec.LargeNeeds] applies. It is twice the largest record.
const smallBody = 2 * record.MaxRecord

// Effect says what an operation does, and so how it is journalled.
type Effect int

const (
	// Reads changes nothing, and is not journalled.
	Reads Effect = iota
	// Records writes to the ledger, whose writer journals each record that carries authority.
	Records
	// Changes alters the node or hands out a secret. It does not run unless it can be journalled.
	Changes
	// Exports hands out personal data. It is like Changes, but is always [Spec.Lenient], so that it
	// works on a read-only copy of the data directory.
	Exports
	// Creates can set up a data directory. It is like Changes, except that a command journals it
	// only after it has succeeded, since there may be no journal before.
	Creates
)

// Spec says what an operation does, who may call it, and where it is served.
type Spec struct {
	Effect Effect
	// Journal is the action's name in the journal. Inputs with DryRun set are not journalled.
	Journal string
	// Lenient lets the operator continue with a warning if the journal is not writable. Users of
	// the console and the API are still refused.
	Lenient bool
	// Needs lists roles of which the caller must have one; 0 admits every user. Writing a record
	// also needs that record's role, which package authority decides.
	Needs users.Roles
	// AnyUser confirms that an operation with an effect needs no role.
	AnyUser bool
	// MaxBody is the size limit of the encoded input in bytes; 0 means 2 MiB.
	MaxBody int64
	// LargeNeeds is like Needs, for inputs above 120 KiB. It protects an operation whose role depends
	// on its input, since decoding can take a hundred times the input's size.
	LargeNeeds users.Roles

	// Socket is the operation's path on the local socket, or empty if it is not served there.
	Socket string
	// Route is its method and path below /api/v1, or empty if it is not served over HTTP. POST and
	// PUT take the input as their body. Wildcards and query parameters set the input's fields of
	// the same JSON name.
	Route string
	// Query lists the route's query parameters, separated by spaces.
	Query string
	// Summary describes the route in the API's documentation.
	Summary string
}

// Entry is an operation without its static types.
type Entry struct {
	Spec
	Service, Input, Output reflect.Type
	// Streams is set if the operation has any number of outputs, instead of exactly one.
	Streams bool

	do body
}

// body does an operation's work, and passes its outputs to each. in is a pointer to the input.
type body func(ctx context.Context, c *call, service, in any, each func(any) error) error

// None is the service, input or output of an operation that has none.
type None = struct{}

var table []*Entry

// All returns the whole table.
func All() []*Entry { return slices.Clone(table) }

// On returns the operations on the service T.
func On[T any]() []*Entry {
	return slices.DeleteFunc(All(), func(e *Entry) bool { return e.Service != reflect.TypeFor[T]() })
}

// NewInput returns a pointer to a zero input.
func (e *Entry) NewInput() any { return reflect.New(e.Input).Interface() }

// alteredText is the warning about an input that fails [intake.CheckUnicode].
const alteredText = "text that is not valid UTF-8, or has an unpaired surrogate such as half an emoji, was replaced with U+FFFD"

// Decode reads a caller's JSON input within the operation's limits. It rejects unknown and repeated
// fields, which would have no effect, and warns if decoding has altered any text.
func (e *Entry) Decode(c Caller, r io.ReadCloser, in any) (warnings []string, err error) {
	raw, err := io.ReadAll(http.MaxBytesReader(nil, r, e.MaxBody))
	if err != nil {
		return nil, err
	}
	if err := e.DecodeBytes(c, raw, in); err != nil {
		return nil, err
	}

	if intake.CheckUnicode(raw) != nil {
		warnings = append(warnings, alteredText)
	}
	return warnings, nil
}

// DecodeBytes is like Decode, for a body that was read within [Spec.MaxBody].
func (e *Entry) DecodeBytes(c Caller, raw []byte, in any) error {
	if len(raw) > smallBody {
		if err := c.require(e.LargeNeeds); err != nil {
			return err
		}
	}

	if decoder, ok := in.(interface{ DecodeJSON([]byte) error }); ok { // DecodeJSON is equally strict, but faster
		return decoder.DecodeJSON(raw)
	}
	if err := jsonlimit.UnmarshalStrict(raw, in); err != nil {
		return err
	}
	// CheckJSON reads the raw text, so it can tell an empty field from an absent one.
	if checker, ok := in.(interface{ CheckJSON([]byte) error }); ok {
		return checker.CheckJSON(raw)
	}
	return nil
}

// Operation is a typed wrapper of an [Entry] that has one output. T is the service that it runs on.
//
// Go compiles every method again for each of the many operations. To keep the program small, the
// methods only convert types, they have pointer receivers, and the entry is not embedded.
type Operation[T, In, Out any] struct{ Entry *Entry }

// Run runs the operation. A failure may come with a partial output.
func (op *Operation[T, In, Out]) Run(ctx context.Context, c Caller, service T, in In) (Out, error) {
	item, err := op.Entry.runSingle(ctx, c, service, &in)
	// There is no output if the caller was refused.
	out, _ := item.(Out)
	return out, err
}

// Do is like Run, but discards the output.
func (op *Operation[T, In, Out]) Do(ctx context.Context, c Caller, service T, in In) error {
	_, err := op.Entry.runSingle(ctx, c, service, &in)
	return err
}

// Stream is like [Operation], for an entry with any number of outputs.
type Stream[T, In, Out any] struct{ Entry *Entry }

// Each runs the operation, and passes every output to each.
func (op *Stream[T, In, Out]) Each(ctx context.Context, c Caller, service T, in In, each func(Out) error) error {
	return op.Entry.run(ctx, c, service, &in, func(out any) error { return each(out.(Out)) })
}

// register adds an entry to the table. do is a function whose third and fourth parameters are the
// service and the input.
func register(s Spec, do any, output reflect.Type, untyped body) *Entry {
	s.MaxBody = cmp.Or(s.MaxBody, defaultMaxBody)
	e := &Entry{
		Spec:    s,
		Service: reflect.TypeOf(do).In(2),
		Input:   reflect.TypeOf(do).In(3),
		Output:  output,
		do:      untyped,
	}
	table = append(table, e)
	return e
}

// defineStream adds an operation with any number of outputs to the table.
func defineStream[T, In, Out any](s Spec, do func(context.Context, *call, T, In, func(Out) error) error) Stream[T, In, Out] {
	untyped := func(ctx context.Context, c *call, service, in any, each func(any) error) error {
		return do(ctx, c, service.(T), *in.(*In), func(out Out) error { return each(out) })
	}
	e := register(s, do, reflect.TypeFor[Out](), untyped)
	e.Streams = true
	return Stream[T, In, Out]{e}
}

// define adds an operation with one output to the table.
func define[T, In, Out any](s Spec, do func(context.Context, *call, T, In) (Out, error)) Operation[T, In, Out] {
	return Operation[T, In, Out]{registerSingle(s, do)}
}

// registerSingle is the body of define. It calls do through reflection, because a generic closure would
// be compiled again for each operation.
func registerSingle(s Spec, do any) *Entry {
	function := reflect.ValueOf(do)
	untyped := func(ctx context.Context, c *call, service, in any, each func(any) error) error {
		results := function.Call([]reflect.Value{
			reflect.ValueOf(ctx),
			reflect.ValueOf(c),
			reflect.ValueOf(service),
			reflect.ValueOf(in).Elem(),
		})

		err, _ := results[1].Interface().(error) // a nil error has no type
		return cmp.Or(err, each(results[0].Interface()))
	}
	return register(s, do, function.Type().Out(0), untyped)
}

// action adds an operation without an output to the table.
func action[T, In any](s Spec, do func(context.Context, *call, T, In) error) Operation[T, In, None] {
	return define(s, func(ctx context.Context, c *call, service T, in In) (None, error) {
		return None{}, do(ctx, c, service, in)
	})
}

// unary adds a service's method to the table.
func unary[T, In, Out any](method func(T, context.Context, In, problem.Progress) (Out, error), s Spec) Operation[T, In, Out] {
	return define(s, func(ctx context.Context, c *call, service T, in In) (Out, error) {
		return method(service, ctx, in, c.Progress)
	})
}

// stream is like unary, for a method with any number of outputs.
func stream[T, In, Out any](method func(T, context.Context, In, problem.Progress, func(Out) error) error, s Spec) Stream[T, In, Out] {
	return defineStream(s, func(ctx context.Context, c *call, service T, in In, each func(Out) error) error {
		return method(service, ctx, in, c.Progress, each)
	})
}

func changes(journal string, needs users.Roles) Spec {
	return Spec{Effect: Changes, Journal: journal, Needs: needs, AnyUser: needs == anyUser}
}

func exports(journal string, needs users.Roles) Spec {
	return Spec{Effect: Exports, Journal: journal, Needs: needs}
}

func (s Spec) lenient() Spec {
	s.Lenient = true
	return s
}

// onSocket returns s, served at a path of the local socket.
func (s Spec) onSocket(path string) Spec {
	s.Socket = path
	return s
}

// inAPI returns s, served at a route of the HTTP API.
func (s Spec) inAPI(route, summary string) Spec {
	s.Route = route
	s.Summary = summary
	return s
}

// onName adds a method to the table whose only argument is its target in the journal.
func onName[T any](s Spec, method func(T, string) error) Operation[T, string, None] {
	return action(s, func(_ context.Context, c *call, service T, name string) error {
		c.On = name
		return method(service, name)
	})
}
