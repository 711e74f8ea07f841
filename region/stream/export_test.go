package stream

// Disconnect has an embedded server end the region's own connection, as it ends any that is slow.
func (s *Server) Disconnect() error {
	id, err := s.conn.GetClientID()
	if err != nil {
		return err
	}
	return s.embeddedServer.DisconnectClientByID(id)
}
