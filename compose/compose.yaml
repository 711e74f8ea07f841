# All of Pangea in containers: `pangea compose up`. See docs/reference.md.
name: pangea

include:
  - us.yaml
  - eu.yaml
  - ap.yaml
  - shared.yaml
