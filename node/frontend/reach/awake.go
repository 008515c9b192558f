package reach

import "context"

// keepAwake starts or ends [Options.StayAwake]. It is tried once for each period of voting.
func (s *Service) keepAwake(ctx context.Context, voting bool) {
	switch {
	case voting && s.allowSleep == nil && s.o.StayAwake != nil:
		ctx, s.allowSleep = context.WithCancel(ctx)
		s.running.Go(func() {
			err := s.o.StayAwake(ctx)
			if err == nil || ctx.Err() != nil {
				return
			}
			s.o.Log.Warn("cannot keep this computer awake; turn off automatic sleep until voting closes", "error", err)
			s.setSleepErr(err)
			<-ctx.Done()
			s.setSleepErr(nil)
		})
	case !voting && s.allowSleep != nil:
		s.allowSleep()
		s.allowSleep = nil
	}
}

func (s *Service) setSleepErr(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sleepErr = err
}

// MaySleep reports whether voting is open, and no lock keeps this machine awake although it needs one.
func (s *Service) MaySleep() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sleepErr != nil
}
