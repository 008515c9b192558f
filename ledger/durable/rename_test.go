package durable

import (
	"errors"
	"io/fs"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetry(t *testing.T) {
	t.Parallel()
	inUse := errors.New("in use")
	for name, c := range map[string]struct {
		failure error
		lasts   time.Duration
		want    error
	}{
		"a scanner closes the file": {inUse, time.Second, nil},
		"the file stays open":       {inUse, time.Minute, inUse},
		"another error":             {fs.ErrNotExist, time.Nanosecond, fs.ErrNotExist},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				op := func() error {
					if time.Since(start) < c.lasts {
						return c.failure
					}
					return nil
				}

				if err := retry(op, func(err error) bool { return errors.Is(err, inUse) }); !errors.Is(err, c.want) {
					t.Errorf("got %v, want %v", err, c.want)
				}
			})
		})
	}
}
