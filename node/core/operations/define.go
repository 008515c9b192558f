package operations

import (
	"cmp"
	"context"
	"reflect"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
)

// register adds an entry to a table. do is a function whose third and fourth parameters are the
// service and the input.
func register(t *Entries, s Spec, do any, output reflect.Type, untyped body) *Entry {
	s.MaxBody = cmp.Or(s.MaxBody, defaultMaxBody)
	e := &Entry{
		Spec:    s,
		Service: reflect.TypeOf(do).In(2),
		Input:   reflect.TypeOf(do).In(3),
		Output:  output,
		do:      untyped,
	}
	*t = append(*t, e)
	return e
}

// DefineStream adds an operation with any number of outputs to a table.
func DefineStream[T, In, Out any](t *Entries, s Spec, do func(context.Context, *Call, T, In, func(Out) error) error) Stream[T, In, Out] {
	untyped := func(ctx context.Context, c *Call, service, in any, each func(any) error) error {
		return do(ctx, c, service.(T), *in.(*In), func(out Out) error { return each(out) })
	}
	e := register(t, s, do, reflect.TypeFor[Out](), untyped)
	e.Streams = true
	return Stream[T, In, Out]{e}
}

// Define adds an operation with one output to a table.
func Define[T, In, Out any](t *Entries, s Spec, do func(context.Context, *Call, T, In) (Out, error)) Operation[T, In, Out] {
	return Operation[T, In, Out]{registerSingle(t, s, do)}
}

// registerSingle is the body of [Define]. It calls do through reflection, because a generic closure would
// be compiled again for each operation.
func registerSingle(t *Entries, s Spec, do any) *Entry {
	function := reflect.ValueOf(do)
	untyped := func(ctx context.Context, c *Call, service, in any, each func(any) error) error {
		results := function.Call([]reflect.Value{
			reflect.ValueOf(ctx),
			reflect.ValueOf(c),
			reflect.ValueOf(service),
			reflect.ValueOf(in).Elem(),
		})

		err, _ := results[1].Interface().(error) // a nil error has no type
		return cmp.Or(err, each(results[0].Interface()))
	}
	return register(t, s, do, function.Type().Out(0), untyped)
}

// Action adds an operation without an output to a table.
func Action[T, In any](t *Entries, s Spec, do func(context.Context, *Call, T, In) error) Operation[T, In, None] {
	return Define(t, s, func(ctx context.Context, c *Call, service T, in In) (None, error) {
		return None{}, do(ctx, c, service, in)
	})
}

// Unary adds a service's method to a table.
func Unary[T, In, Out any](t *Entries, method func(T, context.Context, In, problem.Progress) (Out, error), s Spec) Operation[T, In, Out] {
	return Define(t, s, func(ctx context.Context, c *Call, service T, in In) (Out, error) {
		return method(service, ctx, in, c.Progress)
	})
}

// Streaming is like [Unary], for a method with any number of outputs.
func Streaming[T, In, Out any](
	t *Entries, method func(T, context.Context, In, problem.Progress, func(Out) error) error, s Spec,
) Stream[T, In, Out] {
	return DefineStream(t, s, func(ctx context.Context, c *Call, service T, in In, each func(Out) error) error {
		return method(service, ctx, in, c.Progress, each)
	})
}

// Changing returns the spec of an operation that changes the node, with its name in the journal.
func Changing(journal string, needs users.Roles) Spec {
	return Spec{Effect: Changes, Journal: journal, Needs: needs, AnyUser: needs == anyUser}
}

// Exporting returns the spec of an operation that hands out personal data, with its name in the journal.
func Exporting(journal string, needs users.Roles) Spec {
	return Spec{Effect: Exports, Journal: journal, Needs: needs}
}

// Leniently returns s with [Spec.Lenient] set.
func (s Spec) Leniently() Spec {
	s.Lenient = true
	return s
}

// OnSocket returns s, served at a path of the local socket.
func (s Spec) OnSocket(path string) Spec {
	s.Socket = path
	return s
}

// InAPI returns s, served at a route of the HTTP API.
func (s Spec) InAPI(route, summary string) Spec {
	s.Route = route
	s.Summary = summary
	return s
}

// onName adds a method to the core's table whose only argument is its target in the journal.
func onName[T any](s Spec, method func(T, string) error) Operation[T, string, None] {
	return Action(&Table, s, func(_ context.Context, c *Call, service T, name string) error {
		c.On = name
		return method(service, name)
	})
}
