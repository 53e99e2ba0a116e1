# An ordinary development file: nothing in it is for Flotilla.
x-app: &app
  build: .
  init: true
  environment:
    PGHOST: db
    PGUSER: postgres
    PGPASSWORD: ${DB_PASSWORD}

services:
  web:
    <<: *app
    ports: ["8000:8080"]
    depends_on:
      cache: { condition: service_started }
      migrate: { condition: service_completed_successfully }

  worker:
    <<: *app
    command: sh /app/worker.sh
    restart: unless-stopped
    depends_on:
      cache: { condition: service_started }
      migrate: { condition: service_completed_successfully }

  migrate:
    <<: *app
    command: psql -v ON_ERROR_STOP=1 -f /app/schema.sql
    depends_on:
      db: { condition: service_healthy }

  cache:
    image: redis:7

  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    ports: ["5432:5432"]
    volumes: [data:/var/lib/postgresql/data]
    healthcheck:
      test: pg_isready -h 127.0.0.1
      interval: 10s

volumes:
  data:
