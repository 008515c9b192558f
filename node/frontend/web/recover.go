package web

import (
	"fmt"
	"net/http"
	"runtime/debug"

	"pyvnode/node/base/problem"
)

// errBug is the answer to a request whose handler has panicked. The details are only in the log.
var errBug = &problem.Problem{
	Class:   problem.ClassFailure,
	Reason:  "bug",
	Message: "the program has a bug, and could not finish this",
	Hint:    "check whether it took effect before you try again; the log has the details for a bug report",
}

// serveSafely is like [Server.serve], but turns a panic into an error. If the response may have
// begun, it drops the connection instead, so that no client takes half a download for all of it.
func (s *Server) serveSafely(x *Exchange) (err error) {
	w := x.Answer
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		if cause == http.ErrAbortHandler { // the handler wants to drop the connection
			panic(cause)
		}

		s.o.Log.Error(problem.BugMessage, x.LogAttr(), "error", fmt.Sprint(cause), "stack", string(debug.Stack()))
		if w.Header().Get("Content-Type") != "" {
			panic(http.ErrAbortHandler)
		}
		x.Answer = w // the handler may have had a wrapper
		err = errBug
	}()
	return s.serve(x)
}
