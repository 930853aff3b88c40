package time

func raftlabPause()
