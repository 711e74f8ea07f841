# The Debian package. packaging/build lays out the files that are named here, and sets the variables.
name: pangea
version: ${VERSION}
version_schema: none
arch: ${ARCH}
section: database
priority: optional
maintainer: Pangea <pangea-db@users.noreply.github.com>
homepage: https://github.com/pangea-db/pangea
description: |
  database in several regions, each of which takes every write
  A region serves reads and writes by itself, ships its log to the others, and
  all of them converge after any partition. Which consistency a write needs is
  chosen for each class of data.
  .
  "pangea up" starts a world of three regions in an empty folder, to try it. The
  services pangea-region@, pangea-router@ and pangea-witness are the parts of a
  real one.

depends: [systemd | systemd-standalone-sysusers]
recommends: [postgresql (>= 15)]

contents:
  - {src: pangea, dst: /usr/bin/pangea, file_info: {mode: 0755}}
  - {src: completion/pangea.bash, dst: /usr/share/bash-completion/completions/pangea}
  - {src: completion/pangea.zsh, dst: /usr/share/zsh/vendor-completions/_pangea}
  - {src: completion/pangea.fish, dst: /usr/share/fish/vendor_completions.d/pangea.fish}
  - {src: systemd/pangea-region@.service, dst: /usr/lib/systemd/system/pangea-region@.service}
  - {src: systemd/pangea-router@.service, dst: /usr/lib/systemd/system/pangea-router@.service}
  - {src: systemd/pangea-witness.service, dst: /usr/lib/systemd/system/pangea-witness.service}
  - {src: systemd/pangea-backup.service, dst: /usr/lib/systemd/system/pangea-backup.service}
  - {src: systemd/pangea-backup.timer, dst: /usr/lib/systemd/system/pangea-backup.timer}
  - {src: pangea-postgresql.conf, dst: /usr/share/pangea/pangea-postgresql.conf}
  - {src: alerts.yml, dst: /usr/share/pangea/alerts.yml}
  - {src: systemd/pangea.conf, dst: /usr/lib/sysusers.d/pangea.conf}
  - {src: LICENSES, dst: /usr/share/doc/pangea/copyright}
  - {src: changelog.gz, dst: /usr/share/doc/pangea/changelog.gz}
  - {dst: /etc/pangea, type: dir}

scripts:
  postinstall: debian/postinst
  preremove: debian/prerm
  postremove: debian/postrm
