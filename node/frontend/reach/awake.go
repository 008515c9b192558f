package reach

import "context"

// keepAwake starts or ends [Options.StayAwake]. A failure is logged once for each period of voting.
func (s *Service) keepAwake(ctx context.Context, voting bool) {
	switch {
	case voting && s.allowSleep == nil && s.o.StayAwake != nil:
		ctx, s.allowSleep = context.WithCancel(ctx)
		s.running.Go(func() {
			if err := s.o.StayAwake(ctx); err != nil && ctx.Err() == nil {
				s.o.Log.Warn("cannot keep this computer awake; turn off automatic sleep until voting closes", "error", err)
			}
		})
	case !voting && s.allowSleep != nil:
		s.allowSleep()
		s.allowSleep = nil
	}
}
