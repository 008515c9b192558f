package site

import (
	"os"

	"pyvnode/legacy"
	"pyvnode/node/base/problem"
)

// Originals manages the original servers that records are forwarded to, and the files that original
// clients store here.
type Originals interface {
	AddHost(host string) error // as HOST:PORT
	RemoveHost(host string) error

	Files(user string, most int) (some []legacy.File, all int, err error)
	OpenFile(user, name string) (*os.File, int64, error)
	DeleteFile(user, name string) error
}

// RequireOriginals returns o, or an error if it is nil because the original protocol is off.
func RequireOriginals(o Originals) (Originals, error) {
	if o != nil {
		return o, nil
	}
	return nil, &problem.Problem{Class: problem.ClassNotFound, Reason: "not-found", Message: "this node serves no original clients", Hint: "whoever runs this machine can turn that on"}
}
