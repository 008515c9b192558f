package health

// DiskWarning returns the warning that says why the node cannot store entries, or nil if it can.
func (s *Status) DiskWarning() *Warning {
	var w warnings
	w.checkWriting(s)
	w.checkDiskSpace(s.Space)

	for _, warning := range w.all {
		switch warning.Reason {
		case "disk", "disk-stalled", "disk-full":
			return &warning
		}
	}
	return nil
}
