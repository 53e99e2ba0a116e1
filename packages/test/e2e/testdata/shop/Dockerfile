FROM clients:1
COPY . /app/
# Like most frameworks, it listens only some seconds after its start.
CMD ["sh", "-c", "sleep 3; exec httpd -f -p 8080 -h /app"]
