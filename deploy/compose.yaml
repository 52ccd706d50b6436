# docker compose -f deploy/compose.yaml up -d
name: converge-ledger

services:
  ledger:
    image: converge-ledger
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    restart: unless-stopped
    ports:
      # Calls need no token. Set CONVERGE_LEDGER_AUTH=always on the ledger before you publish on other addresses.
      - 127.0.0.1:8080:8080
      - 127.0.0.1:50051:50051
    volumes:
      - data:/data
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

volumes:
  data:
