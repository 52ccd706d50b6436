# Proposes updates in groups, of versions that are at least a week old.
# docs/internals/releasing.md#update-dependencies says what to generate again before you merge one.
# scripts/trace-recorders is left out: its versions are those that made the recordings in test/recordings.
# So is test/console/firefox-driver: later versions cannot drive Debian's Firefox.
version: 2

updates:
  - package-ecosystem: bun
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      # An upgrade of the runtime takes further steps, so it must not hold up the libraries.
      runtime:
        patterns: [bun, "@types/bun"]
      libraries:
        patterns: ["*"]
        exclude-patterns: [bun, "@types/bun"]
        update-types: [minor, patch]

  - package-ecosystem: bun
    directories:
      - /scripts/working-day/applications
      - /test/adapters
      - /test/coding-agents
      - /test/runtimes/programs
      - /test/tracers
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      frameworks:
        patterns: ["*"]

  - package-ecosystem: bun
    directory: /site
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      site:
        patterns: ["*"]

  - package-ecosystem: pip
    directories:
      - /python
      - /test/tracers
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    # The lower bounds in pyproject.toml are the oldest versions that work, and stay.
    versioning-strategy: increase-if-necessary
    groups:
      python:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /deploy
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    ignore:
      # The Kubernetes manifest names the image that users build themselves.
      - dependency-name: converge-ledger
    groups:
      base-images:
        patterns: ["*"]

  - package-ecosystem: docker-compose
    directory: /deploy/postgres
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    ignore:
      # A new major version does not open the volumes that users have.
      - dependency-name: postgres
        update-types: ["version-update:semver-major"]
    groups:
      services:
        patterns: ["*"]
