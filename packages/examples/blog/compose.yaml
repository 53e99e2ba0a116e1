services:
  web:
    build: .
    init: true # httpd does not handle SIGTERM
    ports: ["8080:8080"]
