package callgrind

func sendRequest(words *[6]uint64)
