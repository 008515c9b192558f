// Package operations lists what can be asked of a node's elections and books. The local socket and
// the HTTP API both serve these tables, so that an operation is added, and given its roles, once.
//
// This package is internal to pyvnode, and can change with every release.
package operations

import (
	"context"
	"reflect"

	"pyvnode/node/access/users"
	"pyvnode/node/problem"
)

// defaultMaxBody is the default size limit of a request in bytes. A ballot draft is the largest.
const defaultMaxBody = 2 << 20

// Spec says where an operation is served, and who may call it.
type Spec struct {
	// Socket is the operation's path on the local socket, or empty if it is not served there.
	Socket string
	// Route is its method and path below /api/v1, or empty if it is not served over HTTP. A POST
	// takes the input as its body. Wildcards and query parameters set the input's fields of the
	// same JSON name.
	Route string
	// Query lists the route's query parameters, separated by spaces.
	Query string
	// Needs lists roles of which the user must have one; 0 admits every user. The socket's only
	// user is the operator, who has them all. Writing a record also needs that record's role.
	Needs users.Roles
	// Summary describes the route in the API's documentation.
	Summary string
	// MaxBody is the size limit of the encoded input in bytes; 0 means 2 MiB.
	MaxBody int64
}

// Entry is an operation on the service T, without its static types.
type Entry[T any] struct {
	Spec
	Input, Output reflect.Type
	Streams       bool // there is any number of outputs, instead of exactly one
	// Call runs the operation. in is a pointer to an Input, and each receives the outputs.
	Call func(service T, ctx context.Context, in any, p problem.Progress, each func(any) error) error
}

// NewInput returns a pointer to a zero input.
func (e Entry[T]) NewInput() any { return reflect.New(e.Input).Interface() }

// Operation is an [Entry] with its types, so that clients cannot diverge from the server.
type Operation[T, In, Out any] struct{ Entry[T] }

// Unary returns an operation with one output.
func Unary[T, In, Out any](method func(T, context.Context, In, problem.Progress) (Out, error), s Spec) Operation[T, In, Out] {
	op := Stream(func(service T, ctx context.Context, in In, p problem.Progress, each func(Out) error) error {
		out, err := method(service, ctx, in, p)
		if err != nil {
			return err
		}
		return each(out)
	}, s)
	op.Streams = false
	return op
}

// Stream returns an operation with any number of outputs.
func Stream[T, In, Out any](method func(T, context.Context, In, problem.Progress, func(Out) error) error, s Spec) Operation[T, In, Out] {
	if s.MaxBody == 0 {
		s.MaxBody = defaultMaxBody
	}
	return Operation[T, In, Out]{Entry[T]{
		Spec: s, Input: reflect.TypeFor[In](), Output: reflect.TypeFor[Out](), Streams: true,
		Call: func(service T, ctx context.Context, in any, p problem.Progress, each func(any) error) error {
			return method(service, ctx, *in.(*In), p, func(out Out) error { return each(out) })
		},
	}}
}

// Table lists the operations of the service T.
type Table[T any] []Entry[T]

// add appends op to a table and returns it, so that declaring an operation also lists it.
func add[T, In, Out any](t *Table[T], op Operation[T, In, Out]) Operation[T, In, Out] {
	*t = append(*t, op.Entry)
	return op
}
