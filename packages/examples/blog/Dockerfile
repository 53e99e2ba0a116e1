FROM busybox:1.37
COPY index.html /www/
CMD ["httpd", "-f", "-v", "-p", "8080", "-h", "/www"]
