package mail

import (
	"errors"
	"reflect"
	"testing"

	"pyvnode/node/base/problem"
)

func TestFullDiskDoesNotAdviseOtherSettings(t *testing.T) {
	t.Parallel()
	s := new(Service)
	s.config.Store(new(config))
	s.progress.Store(&progress{queued: 1, failure: diskProblem(errors.New("full"))})

	got := s.Warnings()
	if len(got) != 1 || !reflect.DeepEqual(got[0].ToDo, problem.Do(problem.ResumeMail)) {
		t.Errorf("got %+v, want the advice to resume", got)
	}
}
