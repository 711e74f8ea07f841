package program

import (
	"log/slog"
	"net"
	"os"
)

// NotifySystemd notifies systemd that the program has started, if NOTIFY_SOCKET is set. See sd_notify(3).
func NotifySystemd(log *slog.Logger) {
	address := os.Getenv("NOTIFY_SOCKET")
	if address == "" {
		return
	}
	conn, err := net.Dial("unixgram", address)
	if err == nil {
		defer conn.Close()
		_, err = conn.Write([]byte("READY=1"))
	}
	if err != nil {
		log.Error("systemd cannot be notified that the program has started, and may end it", "err", err)
	}
}
