package reach

import (
	"context"
	"fmt"
	"runtime"

	"golang.org/x/sys/windows"
)

// The flags of SetThreadExecutionState.
const (
	esSystemRequired = 0x00000001
	esContinuous     = 0x80000000
)

// StayAwake prevents idle sleep until ctx is done. Closing a laptop's lid still sends it to sleep.
func StayAwake(ctx context.Context) error {
	runtime.LockOSThread() // the request belongs to the thread
	defer runtime.UnlockOSThread()

	setState := windows.NewLazySystemDLL("kernel32.dll").NewProc("SetThreadExecutionState")
	if previous, _, err := setState.Call(esContinuous | esSystemRequired); previous == 0 {
		return fmt.Errorf("set the thread's execution state: %w", err)
	}
	<-ctx.Done()
	_, _, _ = setState.Call(esContinuous) // at worst, the request lasts until the node stops
	return nil
}
