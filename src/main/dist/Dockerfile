# docker build -t ukehi -f Dockerfile DIRECTORY, where DIRECTORY contains the archive ukehi-*.tar.gz
# A member needs a certificate. Make it once with "ukehi certificates pki cluster:member", give pki/cluster to the user
# 999, and run the image with -v "$PWD/pki/cluster:/etc/ukehi/security:ro" -e UKEHI_SECURITY_DIR=/etc/ukehi/security
FROM docker.io/library/eclipse-temurin:25-jre
ADD ukehi-*.tar.gz /opt/
# "ukehi --version" makes the launcher write its cache for faster starts.
RUN ln -s /opt/ukehi-*/bin/ukehi /usr/local/bin/ukehi && ukehi --version && \
    useradd --system --uid 999 ukehi && install -d -o ukehi /var/lib/ukehi
USER ukehi
VOLUME /var/lib/ukehi
ENV UKEHI_DATA_DIR=/var/lib/ukehi
ENTRYPOINT ["ukehi"]
CMD ["node"]
